import { useState } from 'react';
import { type Session, useLive } from '../../nats';
import { ActionDialog, Facts, Loaded, Notice } from '../../ui';
import { exactConfig } from '../api';
import { ConfigForm } from './ConfigForm';
import { type JsonObject, stringifyExact } from './exact-json';
import { changedFields, type Sections, settingText } from './settings';

interface ConfigUpdateProps {
  name: string;
  sections: Sections;
  infoSubject: string;
  requestFor: (config: JsonObject) => { subject: string; body: JsonObject };
  /** Adds the changes that those of the user require. */
  complete?: (before: JsonObject, after: JsonObject) => JsonObject;
  findDestructive: (before: JsonObject, after: JsonObject) => string[];
}

/** Edits an existing configuration, and shows the changes before it saves them. */
export function ConfigUpdate({
  name,
  sections,
  infoSubject,
  requestFor,
  complete,
  findDestructive,
}: ConfigUpdateProps) {
  const query = useLive(['config', infoSubject], (session) => exactConfig(session, infoSubject), {
    refreshMillis: false,
  });
  const [update, setUpdate] = useState<Update>();
  const destructive = update ? findDestructive(update.before, update.after) : [];

  function review(before: JsonObject, after: JsonObject) {
    if (changedFields(before, after).length === 0) throw new Error('Nothing was changed.');
    setUpdate({ before, after: complete?.(before, after) ?? after });
  }

  async function save(session: Session, { before, after }: Update) {
    const changedMeanwhile = changedFields(before, await exactConfig(session, infoSubject));
    if (changedMeanwhile.length > 0) {
      throw new Error(
        `Someone has changed ${changedMeanwhile.join(', ')} meanwhile. Cancel, and edit the current configuration.`,
      );
    }
    const { subject, body } = requestFor(after);
    const stored = await exactConfig(session, subject, stringifyExact(body));
    const others = overruled({ before, after }, stored).map((field) => `${field} is ${show(stored, field, sections)}`);
    if (others.length === 0) return `Updated ${name}.`;
    const outcome = `The server has chosen otherwise: ${others.join(', ')}.`;
    if (changedFields(before, stored).length === 0) throw new Error(`Nothing was changed. ${outcome}`);
    return `Updated ${name} in part. ${outcome}`;
  }

  return (
    <>
      <Loaded query={query}>
        {(config) => (
          <ConfigForm
            key={stringifyExact(config)}
            initial={config}
            sections={sections}
            needs={requestFor(config).subject}
            onSubmit={(after) => review(config, after)}
          />
        )}
      </Loaded>
      {update && (
        <ActionDialog
          title={`Update ${name}`}
          verb="Save"
          confirmName={destructive.length > 0 ? name : undefined}
          action={(session) => save(session, update)}
          onClose={() => setUpdate(undefined)}
        >
          <Changes {...update} sections={sections} />
          {destructive.length > 0 && (
            <Notice tone="warn">The change of {destructive.join(', ')} may remove data, or cannot be undone.</Notice>
          )}
        </ActionDialog>
      )}
    </>
  );
}

interface Update {
  before: JsonObject;
  after: JsonObject;
}

/** The changed fields that the server has kept, or set to another value. It fills in what is empty, and adds to objects. */
function overruled({ before, after }: Update, stored: JsonObject): string[] {
  const changed = changedFields(before, stored);
  const different = changedFields(after, stored);
  return changedFields(before, after).filter(
    (field) =>
      different.includes(field) && (!changed.includes(field) || (after[field] && typeof after[field] !== 'object')),
  );
}

function show(config: JsonObject, field: string, sections: Sections): string {
  const value = config[field];
  const setting = Object.values(sections)
    .flat()
    .find((each) => each.path.join() === field);
  if (value === undefined) return 'not set';
  return setting && typeof value !== 'object' ? settingText(config, setting) || 'not set' : stringifyExact(value);
}

function Changes({ before, after, sections }: Update & { sections: Sections }) {
  const change = (field: string) => (
    <code>
      <del className="muted">{show(before, field, sections)}</del> → {show(after, field, sections)}
    </code>
  );
  return <Facts facts={Object.fromEntries(changedFields(before, after).map((field) => [field, change(field)]))} />;
}
