import { freePort, startCluster } from './servers';

/** Starts the cluster that the tests share, unless `CONSOLE_URL` names a console with the sample's users. */
export default async function globalSetup() {
  if (process.env.CONSOLE_URL) return undefined;
  const mqttPort = await freePort();
  const servers = await startCluster(mqttPort);
  process.env.CONSOLE_MQTT_PORT = String(mqttPort);
  process.env.CONSOLE_URL = servers[0].consoleUrl;
  process.env.CONSOLE_NATS_URL = servers[0].natsUrl;
  return () => Promise.all(servers.map((server) => server.stop()));
}
