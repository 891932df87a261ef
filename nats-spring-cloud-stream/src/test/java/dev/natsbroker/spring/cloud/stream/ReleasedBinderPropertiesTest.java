package dev.natsbroker.spring.cloud.stream;

import dev.natsbroker.spring.release.ReleasedPropertiesContract;

class ReleasedBinderPropertiesTest extends ReleasedPropertiesContract {}
