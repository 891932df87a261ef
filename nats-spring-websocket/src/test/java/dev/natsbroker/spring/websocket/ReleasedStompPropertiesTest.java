package dev.natsbroker.spring.websocket;

import dev.natsbroker.spring.release.ReleasedPropertiesContract;

class ReleasedStompPropertiesTest extends ReleasedPropertiesContract {}
