import type { StreamInfo } from '@nats-io/jetstream';
import { useQueryClient } from '@tanstack/react-query';
import { ChevronDown, ChevronRight, RefreshCw } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { requestJson, useLive } from '../nats';
import { Button, Card, Empty, formatCount, IconButton, Loaded, path, SearchBox, useUrlState } from '../ui';
import { apiSubject } from './api';

const TOKENS_PER_PAGE = 50;
const SCAN_TIMEOUT_MILLIS = 30_000;
/** A token without siblings opens by itself, but each level costs the server a scan. */
const OPENED_DEPTH_MAX = 3;

interface Branch {
  token: string;
  subjects: number;
  messages: number;
  own_messages: number;
}

interface LevelProps {
  info: StreamInfo;
  prefix: string;
  from?: string;
  depth: number;
}

/** The server totals one level at a time, so the browser never holds more subjects than it shows. */
export function SubjectTree({ info }: { info: StreamInfo }) {
  const [{ start }, setUrl] = useUrlState({ start: '' });
  const queries = useQueryClient();
  const tokens = start.trim().split('.');
  if (info.state.messages === 0) {
    return (
      <Card>
        <Empty title="No subjects yet">Publish a message, and its subject appears here.</Empty>
      </Card>
    );
  }
  return (
    <>
      <div className="row spread">
        <SearchBox label="Go to a subject" value={start} onChange={(start) => setUrl({ start }, 'replace')} />
        <IconButton
          icon={RefreshCw}
          label="Refresh"
          onClick={() => queries.invalidateQueries({ queryKey: ['subjects'] })}
        />
      </div>
      <Card>
        <div className="subject-tree">
          <div className="subject-row muted">
            <span>Subject</span>
            <span>Subjects</span>
            <span>Messages</span>
          </div>
          <Level key={start} info={info} prefix={tokens.slice(0, -1).join('.')} from={tokens.at(-1)} depth={0} />
        </div>
      </Card>
    </>
  );
}

function Level(props: LevelProps) {
  const { info, prefix, from } = props;
  const [showsMore, setShowsMore] = useState(false);
  const subject = apiSubject('STREAM.SUBJECTS', info.config.name);
  const query = useLive(
    ['subjects', subject, prefix, from],
    ({ nc }) =>
      requestJson<{ tokens: Branch[]; next?: string }>(
        nc,
        subject,
        { prefix, from, limit: TOKENS_PER_PAGE },
        SCAN_TIMEOUT_MILLIS,
      ),
    { refreshMillis: false },
  );
  return (
    <Loaded query={query}>
      {({ tokens, next }) => (
        <>
          {tokens.length === 0 && (
            <Empty title="No subjects here">Enter the beginning of a subject that has messages.</Empty>
          )}
          <ul>
            {tokens.map((branch) => (
              <BranchItem key={branch.token} {...props} branch={branch} isOnly={tokens.length === 1} />
            ))}
          </ul>
          {next &&
            (showsMore ? (
              <Level {...props} from={next} />
            ) : (
              <Button variant="quiet" icon={ChevronDown} onClick={() => setShowsMore(true)}>
                Show more
              </Button>
            ))}
        </>
      )}
    </Loaded>
  );
}

function BranchItem({ info, prefix, depth, branch, isOnly }: LevelProps & { branch: Branch; isOnly: boolean }) {
  const [isOpen, setOpen] = useState(isOnly && depth < OPENED_DEPTH_MAX);
  const subject = prefix ? `${prefix}.${branch.token}` : branch.token;
  const below = branch.messages - branch.own_messages;
  const row = (filter: string, subjects: number, messages: number, toggle?: ReactNode) => (
    <div className="subject-row">
      <span className="subject-name">
        {toggle}
        <Link className="mono truncate" title={filter} to={path`?tab=messages&subject=${filter}`}>
          {filter}
        </Link>
      </span>
      <span className="muted">{toggle && formatCount(subjects)}</span>
      <span>{formatCount(messages)}</span>
      <progress aria-label="Share of the messages" className="share" value={messages} max={info.state.messages} />
    </div>
  );
  const toggle = (
    <IconButton
      icon={isOpen ? ChevronDown : ChevronRight}
      label={`Subjects below ${subject}`}
      aria-expanded={isOpen}
      onClick={() => setOpen(!isOpen)}
    />
  );
  return (
    <li>
      {branch.own_messages > 0 && row(subject, 1, branch.own_messages)}
      {below > 0 && row(`${subject}.>`, branch.subjects - Math.sign(branch.own_messages), below, toggle)}
      {below > 0 && isOpen && (
        <div className="subject-children">
          <Level info={info} prefix={subject} depth={depth + 1} />
        </div>
      )}
    </li>
  );
}
