import { DEAD_LETTER_KEY } from '../dead-letters/discovery';
import { COUNT, DURATION, DURATIONS, FLAG, MOMENT, type Sections, TEXT, WORDS } from '../streams/config/settings';

const DELIVER_POLICIES = {
  all: 'The oldest message',
  new: 'New messages',
  last: 'The last message',
  last_per_subject: 'The last of each subject',
  by_start_sequence: 'A sequence',
  by_start_time: 'A time',
};

export const CONSUMER_SETTINGS: Sections = {
  General: [
    { label: 'Name', path: ['durable_name'], format: TEXT, fixed: true },
    {
      label: 'Filter subjects',
      path: ['filter_subjects'],
      singular: 'filter_subject',
      format: WORDS,
      placeholder: 'All',
      hint: 'Separated by spaces or commas',
    },
    { label: 'Description', path: ['description'], format: TEXT },
    { label: 'Start at', path: ['deliver_policy'], format: TEXT, options: DELIVER_POLICIES, fixed: true },
    { label: 'Start sequence', path: ['opt_start_seq'], format: COUNT, fixed: true },
    {
      label: 'Start time',
      path: ['opt_start_time'],
      format: MOMENT,
      fixed: true,
      hint: 'Such as 2030-01-31 12:00, or 2h for two hours ago',
    },
  ],
  Acknowledgements: [
    {
      label: 'Ack policy',
      path: ['ack_policy'],
      format: TEXT,
      options: { none: 'None', explicit: 'Explicit', all: 'All' },
      fixed: true,
    },
    {
      label: 'Ack wait',
      path: ['ack_wait'],
      format: DURATION,
      placeholder: '30s',
      hint: 'The first value of a backoff replaces it',
    },
    { label: 'Max ack pending', path: ['max_ack_pending'], format: COUNT },
    { label: 'Max deliveries', path: ['max_deliver'], format: COUNT, placeholder: 'No limit' },
    { label: 'Backoff', path: ['backoff'], format: DURATIONS, hint: 'Such as 1s 30s 5m' },
    {
      label: 'Dead letter subject',
      path: ['metadata', DEAD_LETTER_KEY],
      format: TEXT,
      placeholder: 'As the stream says',
    },
  ],
  Advanced: [
    { label: 'Deliver subject', path: ['deliver_subject'], format: TEXT, hint: 'Makes it a push consumer' },
    { label: 'Queue group', path: ['deliver_group'], format: TEXT },
    { label: 'Delete if inactive for', path: ['inactive_threshold'], format: DURATION, placeholder: 'Never' },
    { label: 'Headers only', path: ['headers_only'], format: FLAG },
  ],
};
