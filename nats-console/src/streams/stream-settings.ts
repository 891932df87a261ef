import { DEAD_LETTER_KEY } from '../dead-letters/discovery';
import type { JsonObject } from './config/exact-json';
import {
  COUNT,
  changedFields,
  DURATION,
  FLAG,
  MIRROR,
  type Sections,
  SIZE,
  SOURCES,
  TEXT,
  WORDS,
} from './config/settings';

const placeholder = 'No limit';

export const STREAM_SETTINGS: Sections = {
  General: [
    { label: 'Name', path: ['name'], format: TEXT, fixed: true },
    { label: 'Subjects', path: ['subjects'], format: WORDS, hint: 'Separated by spaces or commas: orders.> returns.*' },
    { label: 'Description', path: ['description'], format: TEXT },
    {
      label: 'Retention',
      path: ['retention'],
      format: TEXT,
      options: { limits: 'Limits', interest: 'Interest', workqueue: 'Work queue' },
    },
    { label: 'Storage', path: ['storage'], format: TEXT, options: { file: 'File', memory: 'Memory' }, fixed: true },
    {
      label: 'Replicas',
      path: ['num_replicas'],
      format: COUNT,
      placeholder: '1',
      hint: '3 survive the loss of a server',
    },
  ],
  Limits: [
    { label: 'Max age', path: ['max_age'], format: DURATION, placeholder, hint: 'Such as 90m, 7d or 6M (months)' },
    { label: 'Max size', path: ['max_bytes'], format: SIZE, placeholder, hint: 'Such as 500MiB' },
    { label: 'Max messages', path: ['max_msgs'], format: COUNT, placeholder },
    { label: 'Max per subject', path: ['max_msgs_per_subject'], format: COUNT, placeholder },
    { label: 'Max message size', path: ['max_msg_size'], format: SIZE, placeholder },
    {
      label: 'At a limit',
      path: ['discard'],
      format: TEXT,
      options: { old: 'Remove old messages', new: 'Reject new messages' },
    },
  ],
  'Other streams': [
    { label: 'Mirror of', path: ['mirror'], format: MIRROR, fixed: true, hint: 'A mirror has no subjects or sources' },
    { label: 'Sources', path: ['sources'], format: SOURCES, hint: 'Stream names; set their filters in JSON' },
    {
      label: 'Dead letter subject',
      path: ['metadata', DEAD_LETTER_KEY],
      format: TEXT,
      hint: 'Such as dead.{stream}.{consumer}',
    },
  ],
  Advanced: [
    { label: 'Duplicate window', path: ['duplicate_window'], format: DURATION, placeholder: '2m' },
    { label: 'Placement cluster', path: ['placement', 'cluster'], format: TEXT, placeholder: 'Any' },
    { label: 'Placement tags', path: ['placement', 'tags'], format: WORDS, placeholder: 'Any' },
    { label: 'Allow direct get', path: ['allow_direct'], format: FLAG },
    { label: 'Allow rollups', path: ['allow_rollup_hdrs'], format: FLAG },
    { label: 'Allow message TTLs', path: ['allow_msg_ttl'], format: FLAG },
    { label: 'Deny delete', path: ['deny_delete'], format: FLAG },
    { label: 'Deny purge', path: ['deny_purge'], format: FLAG },
  ],
};

const LIMITS = ['max_age', 'max_bytes', 'max_msgs', 'max_msgs_per_subject', 'num_replicas'];
const PERMANENT = ['retention', 'sealed', 'deny_delete', 'deny_purge', 'allow_msg_ttl', 'allow_msg_schedules'];

/** The fields whose update may remove messages or replicas, or cannot be undone. */
export function destructiveChanges(before: JsonObject, after: JsonObject): string[] {
  const limit = (config: JsonObject, key: string) => {
    if (Number(config[key]) > 0) return Number(config[key]);
    return key === 'num_replicas' ? 1 : Infinity;
  };
  return changedFields(before, after).filter((key) =>
    LIMITS.includes(key)
      ? limit(after, key) < limit(before, key)
      : key === 'mirror' || (PERMANENT.includes(key) && after[key]),
  );
}

/** The server refuses a duplicate window that is longer than the max age. One that the user has set is left to that refusal. */
export function withFittingWindow(before: JsonObject, after: JsonObject): JsonObject {
  const isTooLong = Number(after.max_age) > 0 && Number(after.duplicate_window) > Number(after.max_age);
  return isTooLong && after.duplicate_window === before.duplicate_window
    ? { ...after, duplicate_window: after.max_age }
    : after;
}
