import { expect, test } from 'vitest';
import { describeDuration, parseCount, parseDuration, parseList, parseMoment, parseSize } from './quantities';

test.each([
  ['6M', '180 days'],
  ['6m', '6 minutes'],
  ['1y1W', '372 days'],
  ['1h 30m', '1 hour 30 minutes'],
  ['1.5d', '1 day 12 hours'],
  ['1500us', '1 millisecond 500,000 nanoseconds'],
  ['-1', 'not set'],
])('reads the duration %s as %s', (text, words) => {
  expect(describeDuration(parseDuration(text))).toBe(words);
});

test.each(['5', '1h30', '1,5h', '5min', '1H', '-5s', '1.2.3s', '300y', '0.1ns'])('rejects the duration %s', (text) => {
  expect(() => parseDuration(text)).toThrow(`"${text}"`);
});

test.each([
  ['512', 512n],
  ['1k', 1024n],
  ['2MB', 2n << 20n],
  ['1.5 GiB', 3n << 29n],
  ['-1', -1n],
])('reads the size %s', (text, bytes) => {
  expect(parseSize(text)).toBe(bytes);
});

test.each(['1,000', '1.000', '1.500MB', '0.5', '1PB', '1 G B', '9999999T'])('rejects the size %s', (text) => {
  expect(() => parseSize(text)).toThrow(`"${text}"`);
});

test.each(['1,000', '1.000', '1k', '-2'])('rejects the count %s', (text) => {
  expect(() => parseCount(text)).toThrow(`"${text}"`);
});

test('splits lists at commas and blanks, but not an item that exists', () => {
  expect(parseList('a, b,c\td,')).toEqual(['a', 'b', 'c', 'd']);
  expect(parseList('a,b c,d', ['a,b'])).toEqual(['a,b', 'c', 'd']);
});

test('reads a time, or how long ago it was', () => {
  expect(parseMoment('2030-01-31T12:00:00+02:00').toISOString()).toBe('2030-01-31T10:00:00.000Z');
  expect(parseMoment('2030-01-31')).toEqual(new Date(2030, 0, 31));
  expect(parseMoment('1m', 100_000).getTime()).toBe(40_000);
  for (const text of ['2030-02-30', '2030-13-01', '01/02/2030', '5']) expect(() => parseMoment(text)).toThrow(text);
});
