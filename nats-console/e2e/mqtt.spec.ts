import { once } from 'node:events';
import { connect } from 'node:net';
import { jetstreamManager } from '@nats-io/jetstream';
import { act, button } from './jetstream';
import { expect, expectAccessible, test, unique } from './support';

const text = (value: string) => [0, value.length, ...Buffer.from(value)];
const packet = (type: number, body: number[]) => Buffer.from([type, body.length, ...body]);

/** A device of MQTT 3.1.1 with a kept session, which acknowledges nothing. */
async function subscribe(id: string, filter: string) {
  const socket = connect(Number(process.env.CONSOLE_MQTT_PORT), '127.0.0.1');
  socket.write(packet(0x10, [...text('MQTT'), 4, 0xc0, 0, 0, ...text(id), ...text('device'), ...text('device')]));
  await once(socket, 'data');
  socket.write(packet(0x82, [0, 1, ...text(filter), 1]));
  await once(socket, 'data');
  return socket.resume();
}

test('finds an MQTT session by its client id, shows its backlog, and ends it', async ({ page, signIn, connectAs }) => {
  test.skip(!process.env.CONSOLE_MQTT_PORT, 'needs the cluster of the suite');
  const id = unique('sensor');
  const device = await subscribe(id, `${id}/#`);
  const other = await subscribe(unique('other'), 'other');
  const jsm = await jetstreamManager(await connectAs('device'), { timeout: 30_000 });
  for (const payload of ['a', 'b']) await jsm.jetstream().publish(`$MQTT.msgs.${id}.set`, payload);
  const closed = once(device, 'close');

  await signIn('device', `/mqtt?search=${id}`);
  await expect(page.getByRole('cell')).toHaveText([
    id,
    'device',
    'Connected to east-1',
    `${id}/#`,
    '2',
    '–',
    'End session',
  ]);
  await expectAccessible(page);
  await act(page, 'End session', {}, id);

  await closed;
  await expect(button(page, 'End session')).toHaveCount(0);
  expect((await jsm.streams.info('$MQTT_msgs')).state.consumer_count).toBe(1);
  expect(other.destroyed).toBe(false);
  other.destroy();
});
