// MQTT.js against the same server, at MQTT_URL and MQTT_WS_URL.
import assert from "node:assert/strict";
import { on, once } from "node:events";
import { describe, test } from "node:test";
import mqtt from "mqtt";
import { client, fresh, take } from "./support.mjs";

const c = client();
const transports = {
  TCP: process.env.MQTT_URL ?? "mqtt://127.0.0.1:1883",
  WebSocket: process.env.MQTT_WS_URL ?? "ws://127.0.0.1:8080/mqtt",
};

/** A device that ends with the test `t`; `next()` gives its messages as packets. */
async function connect(t, url, options) {
  const device = mqtt.connect(url, { reconnectPeriod: 0, ...options });
  const messages = on(device, "message");
  t.after(() => device.end(true));
  const [connack] = await once(device, "connect");
  return { device, connack, next: async () => (await messages.next()).value[2] };
}

for (const [transport, url] of Object.entries(transports)) {
  for (const protocolVersion of [4, 5]) {
    describe(`${transport}, protocol level ${protocolVersion}`, () => {
      test("each QoS arrives in order", async (t) => {
        const topic = `${fresh("home")}/living room`;
        const { device, next } = await connect(t, url, { protocolVersion });
        await device.subscribeAsync(topic, { qos: 2 });
        for (const qos of [0, 1, 2]) {
          await Promise.all(Array.from({ length: 50 }, (_, i) => device.publishAsync(topic, `${i}`, { qos })));
          for (let i = 0; i < 50; i++) {
            const packet = await next();
            assert.deepEqual([packet.topic, `${packet.payload}`, packet.qos], [topic, `${i}`, qos]);
          }
        }
      });

      test("a kept session gets a retained will", async (t) => {
        const topic = fresh("status");
        const kept = { protocolVersion, clientId: fresh("id"), clean: false, properties: { sessionExpiryInterval: 600 } };
        const first = await connect(t, url, kept);
        await first.device.subscribeAsync(topic, { qos: 1 });
        await first.device.endAsync();
        const sensor = await connect(t, url, { protocolVersion, will: { topic, payload: "offline", qos: 1, retain: true } });
        sensor.device.end(true);
        const { device, connack, next } = await connect(t, url, kept);
        assert.equal(connack.sessionPresent, true);
        assert.equal(`${(await next()).payload}`, "offline");
        await device.subscribeAsync(topic, { qos: 1 });
        assert.equal((await next()).retain, true);
      });
    });
  }

  test(`${transport}: a device calls a NATS service`, async (t) => {
    const [name, responseTopic] = [fresh("service"), fresh("reply")];
    const requests = c.nc.subscribe(`${name}.time`);
    await c.nc.flush();
    const { device, next } = await connect(t, url, { protocolVersion: 5 });
    await device.subscribeAsync(responseTopic);
    const properties = { responseTopic, correlationData: Buffer.from([0, 255]), userProperties: { zone: "UTC" } };
    await device.publishAsync(`${name}/time`, "?", { qos: 1, properties });
    const [request] = await take(requests, 1);
    request.respond(`noon ${request.headers.get("zone")}`);
    const response = await next();
    assert.equal(`${response.payload}`, "noon UTC");
    assert.deepEqual(response.properties.correlationData, properties.correlationData);
  });
}
