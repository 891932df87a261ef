import { ApiError, requestJson, type Session } from '../../nats';
import { bytesOf, messagePreviewOf } from '../../ui';
import { apiSubject } from '../api';

const NO_MESSAGE_FOUND = 10037;
/** Of base64, so a multiple of four. */
const PREVIEW_CHARACTERS = 400;

export interface StoredMessage {
  seq: number;
  subject: string;
  time: string;
  hdrs?: string;
  data?: string;
}

/** What a list keeps of a message, whose payload may have megabytes. */
export interface MessageRow {
  seq: number;
  subject: string;
  time: string;
  headers: string;
  preview: string;
  size: number;
}

interface Selector {
  seq?: number;
  next_by_subj?: string;
  last_by_subj?: string;
  start_time?: string;
}

/** Reads without a consumer, which a work queue would reject or lose messages to. */
export async function getMessage({ nc }: Session, stream: string, selector: Selector) {
  try {
    return (await requestJson<{ message: StoredMessage }>(nc, apiSubject('STREAM.MSG.GET', stream), selector)).message;
  } catch (error) {
    if (error instanceof ApiError && error.code === NO_MESSAGE_FOUND) return undefined;
    throw error;
  }
}

export async function getRow(session: Session, stream: string, selector: Selector): Promise<MessageRow | undefined> {
  const message = await getMessage(session, stream, selector);
  return message && rowOf(message);
}

export function rowOf(message: StoredMessage): MessageRow {
  const { seq, subject, time, data = '' } = message;
  const padding = Number(data.endsWith('=')) + Number(data.endsWith('=='));
  const headers = headersOf(message);
  const preview = messagePreviewOf(headers, bytesOf(data.slice(0, PREVIEW_CHARACTERS)));
  return { seq, subject, time, headers, preview, size: (data.length / 4) * 3 - padding };
}

/** The lines after `NATS/1.0`. */
export function headersOf({ hdrs }: StoredMessage): string {
  return new TextDecoder().decode(bytesOf(hdrs)).split('\r\n').slice(1).join('\n').trim();
}

/** What follows `NATS/1.0` in its line, such as `404 No Messages`. */
export function statusOf({ hdrs }: StoredMessage): string | undefined {
  return /^NATS\/1\.0 +(\S.*)/.exec(new TextDecoder().decode(bytesOf(hdrs)))?.[1];
}
