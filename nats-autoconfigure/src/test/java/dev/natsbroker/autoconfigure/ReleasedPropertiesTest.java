package dev.natsbroker.autoconfigure;

import dev.natsbroker.spring.release.ReleasedPropertiesContract;

class ReleasedPropertiesTest extends ReleasedPropertiesContract {}
