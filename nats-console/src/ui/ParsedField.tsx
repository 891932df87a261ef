import { type ComponentProps, useState } from 'react';
import { Field } from './controls';

/** Puts into words what a text was read as. Throws if it is unclear. */
export type Describe = (text: string) => string;

/** The hint below an input: what its text was read as, or why it is unclear. */
export function understood(text: string, describe: Describe | undefined, hint?: string): string | undefined {
  if (!describe || text.trim() === '') return hint;
  try {
    return `Read as ${describe(text.trim())}`;
  } catch (error) {
    return (error as Error).message;
  }
}

export function ParsedField({
  label,
  hint,
  describe,
  ...input
}: { label: string; hint: string; describe: Describe } & ComponentProps<'input'>) {
  const [text, setText] = useState('');
  return (
    <Field label={label} hint={understood(text, describe, hint)}>
      <input
        autoComplete="off"
        autoCapitalize="none"
        value={text}
        onChange={(event) => setText(event.target.value)}
        {...input}
      />
    </Field>
  );
}
