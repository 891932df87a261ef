import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { expect } from '@playwright/test';

const module = resolve(import.meta.dirname, '../..');

/** The server's libraries include the starter and Spring Boot. Maven finds what they lack for a callout. */
async function classPath(): Promise<string> {
  const file = join(module, 'target/callout.classpath');
  const goal = ['dependency:build-classpath', '-DincludeScope=runtime', `-Dmdep.outputFile=${file}`];
  await promisify(execFile)('mvn', ['-q', '-B', '-Pcallout', ...goal], { cwd: module });
  const folder = join(module, '../nats-broker-app/target/server/lib');
  const jars = readdirSync(folder).filter((name) => name.endsWith('.jar') && !name.startsWith('nats-broker'));
  return [...jars.map((name) => join(folder, name)), readFileSync(file, 'utf8').trim()].join(delimiter);
}

/** Runs the starter with these properties, and returns the function that ends it. */
export async function startCallout(properties: Record<string, string>) {
  const all = { 'spring.main.web-application-type': 'none', 'spring.main.keep-alive': 'true', ...properties };
  const child = spawn('java', [
    '-XX:TieredStopAtLevel=1',
    ...['-cp', await classPath(), join(import.meta.dirname, 'Callout.java')],
    ...Object.entries(all).map(([name, value]) => `--${name}=${value}`),
  ]);
  const closed = once(child, 'close');
  const kill = () => child.kill('SIGKILL');
  process.once('exit', kill);
  let log = '';
  for (const output of [child.stdout, child.stderr]) {
    output.on('data', (text) => {
      log += text;
    });
  }
  await expect.poll(() => child.exitCode !== null || log.includes('Started '), { timeout: 180_000 }).toBe(true);
  if (child.exitCode !== null) throw new Error(`The callout did not start:\n${log}`);
  return async () => {
    process.off('exit', kill);
    kill();
    await closed;
  };
}
