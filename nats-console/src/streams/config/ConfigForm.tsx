import { useState } from 'react';
import { useSession } from '../../nats';
import { Button, Card, Checkbox, ErrorNotice, Field, Form, Segmented, understood } from '../../ui';
import { type JsonObject, parseExact, stringifyExact } from './exact-json';
import { applyEdits, describerOf, type Edits, FLAG, type Sections, type Setting, settingText } from './settings';

interface ConfigFormProps {
  initial: JsonObject;
  sections: Sections;
  needs: string;
  /** Absent if the configuration is that of an existing stream or consumer. */
  creation?: { error: unknown; isPending: boolean };
  onSubmit: (config: JsonObject) => void;
}

type Input = { mode: 'form'; base: JsonObject; edits: Edits } | { mode: 'json'; text: string };

/** Edits a configuration by form or as JSON. Either keeps what the other has set. */
export function ConfigForm({ initial, sections, needs, creation, onSubmit }: ConfigFormProps) {
  const [input, setInput] = useState<Input>({ mode: 'form', base: initial, edits: {} });
  const [mistake, setMistake] = useState<unknown>();
  const readOnly = !useSession().mayPublish(needs);

  function withConfig(take: (config: JsonObject) => void) {
    try {
      take(input.mode === 'json' ? parseExact(input.text) : applyEdits(input.base, sections, input.edits));
      setMistake(undefined);
    } catch (error) {
      setMistake(error);
    }
  }

  const switchTo = (mode: Input['mode']) =>
    withConfig((base) =>
      setInput(mode === 'json' ? { mode, text: stringifyExact(base, 2) } : { mode, base, edits: {} }),
    );

  return (
    <Form className="stack config-form" onSubmit={() => withConfig(onSubmit)}>
      <div className="row">
        <Segmented label="Editor" options={{ form: 'Form', json: 'JSON' }} value={input.mode} onChange={switchTo} />
        <span className="muted">JSON has all fields; the form keeps those that it does not show.</span>
      </div>
      {input.mode === 'json' ? (
        <textarea
          aria-label="Configuration as JSON"
          rows={24}
          readOnly={readOnly}
          value={input.text}
          onChange={(event) => setInput({ ...input, text: event.target.value })}
        />
      ) : (
        Object.entries(sections).map(([title, settings]) => (
          <Card key={title} title={title}>
            <div className="fields">
              {settings.map((setting) => (
                <SettingInput
                  key={setting.label}
                  setting={setting}
                  text={input.edits[setting.label] ?? settingText(input.base, setting)}
                  hint={understood(input.edits[setting.label] ?? '', describerOf(input.base, setting), setting.hint)}
                  disabled={readOnly || (setting.fixed && !creation)}
                  onChange={(text) => setInput({ ...input, edits: { ...input.edits, [setting.label]: text } })}
                />
              ))}
            </div>
          </Card>
        ))
      )}
      <div className="stack tight config-submit">
        <ErrorNotice error={mistake ?? creation?.error} />
        <div className="row">
          <Button type="submit" variant="primary" needs={needs} busy={creation?.isPending}>
            {creation ? 'Create' : 'Review changes'}
          </Button>
        </div>
      </div>
    </Form>
  );
}

interface SettingInputProps {
  setting: Setting;
  text: string;
  hint?: string;
  disabled?: boolean;
  onChange: (text: string) => void;
}

function SettingInput({ setting, text, hint, disabled, onChange }: SettingInputProps) {
  const { label, options, placeholder } = setting;
  if (setting.format === FLAG) {
    return (
      <Checkbox
        label={label}
        checked={text !== ''}
        disabled={disabled}
        onChange={(event) => onChange(FLAG.show(event.target.checked))}
      />
    );
  }
  return (
    <Field label={label} hint={hint}>
      {options ? (
        <select value={text} disabled={disabled} onChange={(event) => onChange(event.target.value)}>
          {Object.entries(options).map(([value, name]) => (
            <option key={value} value={value}>
              {name}
            </option>
          ))}
          {text && !(text in options) && <option>{text}</option>}
        </select>
      ) : (
        <input
          value={text}
          placeholder={placeholder}
          disabled={disabled}
          autoComplete="off"
          autoCapitalize="none"
          onChange={(event) => onChange(event.target.value)}
        />
      )}
    </Field>
  );
}
