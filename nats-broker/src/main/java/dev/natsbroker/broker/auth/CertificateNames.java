package dev.natsbroker.broker.auth;

import io.netty.util.NetUtil;
import java.net.URI;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * The candidate user names in a client certificate, in the order in which nats-server tries them: email addresses, DNS names and URIs of the
 * subject alternative names; the subject as a distinguished name; then the string forms of the subject, with its domain components and
 * without them.
 */
public final class CertificateNames {
    /** The supported attributes; a subject with any other attribute is not looked up as a distinguished name. */
    private static final Map<String, String> KEYWORDS = Map.of(
            "2.5.4.3", "CN",
            "2.5.4.5", "SERIALNUMBER",
            "2.5.4.6", "C",
            "2.5.4.7", "L",
            "2.5.4.8", "ST",
            "2.5.4.9", "STREET",
            "2.5.4.10", "O",
            "2.5.4.11", "OU",
            "2.5.4.17", "POSTALCODE",
            "0.9.2342.19200300.100.1.25", "DC");
    /** nats-server's order of attributes in a string form, whatever their order in the certificate. */
    private static final List<String> TEXT_ORDER =
            List.of("SERIALNUMBER", "CN", "OU", "O", "POSTALCODE", "STREET", "L", "ST", "C");

    private static final int EMAIL = 1;
    private static final int DNS = 2;
    private static final int URI = 6;
    private static final int IP_ADDRESS = 7;

    private final List<String> alternativeNames = new ArrayList<>();
    private final @Nullable DistinguishedName subject;
    private final List<String> subjectTexts = new ArrayList<>();

    CertificateNames(X509Certificate certificate) {
        alternativeNames.addAll(namesOfType(certificate, EMAIL));
        alternativeNames.addAll(namesOfType(certificate, DNS));
        alternativeNames.addAll(namesOfType(certificate, URI));
        DistinguishedName full =
                DistinguishedName.parse(certificate.getSubjectX500Principal().getName(X500Principal.RFC2253, KEYWORDS));
        subject = full == null || !full.hasOnly(KEYWORDS.values()) ? null : full;
        if (full != null) {
            String components = domainComponents(full);
            String text = text(full);
            if (!components.isEmpty()) {
                subjectTexts.add(text + "," + components);
            }
            subjectTexts.add(text);
        }
    }

    /** Whether {@code name} is an alternative name of {@code certificate}, or a string form of its subject. */
    public static boolean has(X509Certificate certificate, String name) {
        CertificateNames names = new CertificateNames(certificate);
        return names.alternativeNames.contains(name) || names.subjectTexts.contains(name);
    }

    /** Whether a DNS name of {@code certificate} is {@code host}; a wildcard stands for the whole first label. */
    public static boolean isForHost(X509Certificate certificate, String host) {
        int dot = host.indexOf('.');
        String wildcard = dot < 0 ? host : "*" + host.substring(dot);
        return namesOfType(certificate, DNS).stream()
                .anyMatch(name -> name.equalsIgnoreCase(host) || name.equalsIgnoreCase(wildcard));
    }

    /** Whether the certificate has {@code host} among its IP addresses; false for a name. */
    public static boolean isForAddress(X509Certificate certificate, String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address != null
                && namesOfType(certificate, IP_ADDRESS).stream()
                        .anyMatch(each -> Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(each)));
    }

    /** The host names and IP addresses that the certificate is for. */
    public static List<String> hostsOf(X509Certificate certificate) {
        return Stream.concat(namesOfType(certificate, DNS).stream(), namesOfType(certificate, IP_ADDRESS).stream())
                .toList();
    }

    List<String> alternativeNames() {
        return alternativeNames;
    }

    /** The subject, or null when it has attributes that cannot be compared. */
    @Nullable
    DistinguishedName subject() {
        return subject;
    }

    /** The subject in Go's string forms: {@code CN=alice,OU=Unit,O=Org}. */
    List<String> subjectTexts() {
        return subjectTexts;
    }

    private static List<String> namesOfType(X509Certificate certificate, int wanted) {
        Collection<List<?>> names;
        try {
            names = certificate.getSubjectAlternativeNames();
        } catch (CertificateParsingException malformed) {
            return List.of();
        }
        if (names == null) {
            return List.of();
        }
        List<String> found = new ArrayList<>();
        for (List<?> name : names) {
            if (name.get(0).equals(wanted) && name.get(1) instanceof String text) {
                found.add(text);
            }
        }
        return found;
    }

    private static String text(DistinguishedName name) {
        List<String> parts = new ArrayList<>();
        for (String keyword : TEXT_ORDER) {
            List<String> values = name.values(keyword);
            boolean single = keyword.equals("CN") || keyword.equals("SERIALNUMBER");
            // for single-valued attributes the last one in the certificate wins, which RFC 2253 writes first
            List<String> used = single && values.size() > 1 ? values.subList(0, 1) : inCertificateOrder(values);
            if (!used.isEmpty()) {
                parts.add(String.join(
                        "+", used.stream().map(v -> keyword + "=" + escape(v)).toList()));
            }
        }
        return String.join(",", parts);
    }

    private static String domainComponents(DistinguishedName name) {
        return String.join(
                ",",
                inCertificateOrder(name.values("DC")).stream()
                        .map(v -> "DC=" + v)
                        .toList());
    }

    /** RFC 2253 writes the attributes from the last to the first. */
    private static List<String> inCertificateOrder(List<String> values) {
        List<String> reversed = new ArrayList<>();
        for (int i = values.size() - 1; i >= 0; i--) {
            reversed.add(values.get(i));
        }
        return reversed;
    }

    private static String escape(String value) {
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            boolean atEdge = i == 0 || i == value.length() - 1;
            if (",+\"\\<>;".indexOf(c) >= 0 || (c == '#' && i == 0) || (c == ' ' && atEdge)) {
                escaped.append('\\');
            }
            escaped.append(c);
        }
        return escaped.toString();
    }
}
