package dev.natsbroker.samples.filesharing;

import dev.natsbroker.spring.object.ObjectBucket;
import dev.natsbroker.spring.object.ObjectStoreOperations;
import io.nats.client.api.ObjectInfo;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.springframework.core.io.Resource;
import org.springframework.stereotype.Component;

/** Files shared by all connected clients. They are transferred in chunks, so they may be of any size. */
@Component
class SharedFiles {
    private final ObjectBucket files;

    SharedFiles(ObjectStoreOperations stores) {
        this.files = stores.bucket("files");
    }

    void upload(String name, Resource content) {
        files.put(name, content);
    }

    List<String> names() {
        return files.list().stream().map(ObjectInfo::getObjectName).sorted().toList();
    }

    /** Downloads a file into a directory. Fails if the content differs from what was uploaded. */
    Path download(String name, Path folder) throws IOException {
        Resource file = files.get(name);
        Path target = folder.resolve(file.getFilename());
        try (InputStream content = file.getInputStream()) {
            Files.copy(content, target, StandardCopyOption.REPLACE_EXISTING);
        }
        return target;
    }
}
