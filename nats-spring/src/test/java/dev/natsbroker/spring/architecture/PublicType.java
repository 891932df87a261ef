package dev.natsbroker.spring.architecture;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * A type that an application can name. It is read from its source, since no class path has all Spring modules.
 *
 * @param name its binary name
 * @param isApi whether neither it nor what encloses it is marked as internal
 * @param since its {@code @since}, or that of the type that encloses it; empty if there is none
 */
record PublicType(
        Path source, String name, boolean isApi, String since, Declaration declaration, List<Declaration> members) {
    private static final Pattern SINCE = Pattern.compile("@since (\\S+)");
    private static final Pattern WORD = Pattern.compile("\\w+");

    /**
     * A type or a member that is public or protected.
     *
     * @param place its file and line
     * @param signature the types that it names
     */
    record Declaration(String place, boolean isMarkedInternal, String javadoc, String signature) {
        List<String> words() {
            return WORD.matcher(signature).results().map(MatchResult::group).toList();
        }
    }

    boolean isTopLevel() {
        return !name.contains("$");
    }

    String packageName() {
        return name.substring(0, name.lastIndexOf('.'));
    }

    String simpleName() {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    Path module() {
        return source.subpath(0, 2);
    }

    boolean isInInternalPackage() {
        return isInternalPackage(source);
    }

    static boolean isInternalPackage(Path source) {
        return SpringModules.read(source.resolveSibling("package-info.java")).contains("Status.INTERNAL");
    }

    /** The public types of these sources, nested ones included. */
    static List<PublicType> in(List<Path> sources) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            Trees trees = Trees.instance(task);
            List<PublicType> found = new ArrayList<>();
            for (CompilationUnitTree unit : task.parse()) {
                new Reader(trees, unit, Path.of(unit.getSourceFile().getName()), found).read();
            }
            return found;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record Reader(Trees trees, CompilationUnitTree unit, Path source, List<PublicType> found) {
        void read() {
            for (Tree tree : unit.getTypeDecls()) {
                if (tree instanceof ClassTree type && isVisible(type.getModifiers(), null)) {
                    add(
                            new TreePath(new TreePath(unit), type),
                            unit.getPackageName() + ".",
                            !isInternalPackage(source),
                            "");
                }
            }
        }

        private void add(TreePath path, String prefix, boolean isWithinApi, String enclosingSince) {
            ClassTree type = (ClassTree) path.getLeaf();
            String name = prefix + type.getSimpleName();
            Declaration own = declaration(
                    path, type.getModifiers(), type.getImplementsClause().toString());
            boolean isApi = isWithinApi && !own.isMarkedInternal();
            String since = SINCE.matcher(own.javadoc())
                    .results()
                    .map(tag -> tag.group(1))
                    .findFirst()
                    .orElse(enclosingSince);
            List<Declaration> members = new ArrayList<>();
            for (Tree member : type.getMembers()) {
                TreePath inner = new TreePath(path, member);
                if (member instanceof ClassTree nested && isVisible(nested.getModifiers(), type)) {
                    add(inner, name + "$", isApi, since);
                } else if (member instanceof MethodTree method && isVisible(method.getModifiers(), type)) {
                    List<Tree> parameters = method.getParameters().stream()
                            .map(VariableTree::getType)
                            .toList();
                    members.add(declaration(
                            inner,
                            method.getModifiers(),
                            method.getReturnType() + " " + parameters + method.getThrows()));
                } else if (member instanceof VariableTree field
                        && (isVisible(field.getModifiers(), type) || isComponent(field, type))) {
                    members.add(declaration(inner, field.getModifiers(), String.valueOf(field.getType())));
                }
            }
            found.add(new PublicType(source, name, isApi, since, own, members));
        }

        private Declaration declaration(TreePath path, ModifiersTree modifiers, String signature) {
            long line =
                    unit.getLineMap().getLineNumber(trees.getSourcePositions().getStartPosition(unit, path.getLeaf()));
            return new Declaration(
                    source + ":" + line,
                    modifiers.getAnnotations().toString().contains("Status.INTERNAL"),
                    Objects.requireNonNullElse(trees.getDocComment(path), ""),
                    signature);
        }

        private static boolean isComponent(VariableTree field, ClassTree owner) {
            return owner.getKind() == Tree.Kind.RECORD
                    && !field.getModifiers().getFlags().contains(Modifier.STATIC);
        }

        private static boolean isVisible(ModifiersTree modifiers, @Nullable ClassTree owner) {
            Set<Modifier> flags = modifiers.getFlags();
            boolean isPublicByDefault = owner != null
                    && (owner.getKind() == Tree.Kind.INTERFACE || owner.getKind() == Tree.Kind.ANNOTATION_TYPE);
            return flags.contains(Modifier.PUBLIC)
                    || flags.contains(Modifier.PROTECTED)
                    || (isPublicByDefault && !flags.contains(Modifier.PRIVATE));
        }
    }
}
