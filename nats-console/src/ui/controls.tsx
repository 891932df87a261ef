import { LoaderCircle, type LucideIcon, Search } from 'lucide-react';
import {
  type ComponentProps,
  cloneElement,
  type ReactElement,
  type ReactNode,
  use,
  useEffect,
  useEffectEvent,
  useId,
  useState,
} from 'react';
import { SessionContext } from '../nats';

const TYPING_PAUSE_MILLIS = 200;

export interface ButtonProps extends ComponentProps<'button'> {
  variant?: 'primary' | 'danger' | 'quiet';
  icon?: LucideIcon;
  busy?: boolean;
  /** The subject that it publishes to. Without that permission it is disabled, and says so. */
  needs?: string;
}

export function Button({ variant, icon: Icon, busy, needs, disabled, title, onClick, children, ...rest }: ButtonProps) {
  const isDenied = needs !== undefined && !use(SessionContext)?.mayPublish(needs);
  // A request often ends between the two clicks of a double click, so being busy does not prevent a second one.
  const sendsRequest = rest.type === 'submit' || needs !== undefined || busy !== undefined;
  return (
    <button
      type="button"
      className="button"
      data-variant={variant}
      disabled={disabled || busy || isDenied}
      title={isDenied ? `Your user may not publish to ${needs}` : title}
      onClick={(event) => (sendsRequest && event.detail > 1 ? event.preventDefault() : onClick?.(event))}
      {...rest}
    >
      {busy ? <LoaderCircle className="spin" /> : Icon && <Icon />}
      {children}
    </button>
  );
}

export function IconButton({ label, ...rest }: ButtonProps & { label: string; icon: LucideIcon }) {
  return <Button variant="quiet" aria-label={label} title={label} {...rest} />;
}

export function Form({
  onSubmit,
  className = 'stack',
  children,
}: {
  onSubmit: (form: FormData) => void;
  className?: string;
  children: ReactNode;
}) {
  return (
    <form
      className={className}
      spellCheck={false}
      onSubmit={(event) => {
        event.preventDefault();
        event.stopPropagation();
        onSubmit(new FormData(event.currentTarget));
      }}
    >
      {children}
    </form>
  );
}

export function textOf(form: FormData, name: string): string {
  return String(form.get(name) ?? '');
}

/** Labels one input, select or textarea. */
export function Field({
  label,
  hint,
  children,
}: {
  label: string;
  hint?: ReactNode;
  children: ReactElement<ComponentProps<'input'>>;
}) {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      {cloneElement(children, { id, 'aria-describedby': hint ? `${id}-hint` : undefined })}
      {hint && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  );
}

export function Checkbox({ label, ...rest }: ComponentProps<'input'> & { label: string }) {
  return (
    <label className="checkbox">
      <input type="checkbox" {...rest} /> {label}
    </label>
  );
}

export function Segmented<K extends string>({
  label,
  options,
  value,
  onChange,
}: {
  label: string;
  options: Record<K, string>;
  value: string;
  onChange: (value: NoInfer<K>) => void;
}) {
  return (
    <fieldset className="segmented" aria-label={label}>
      {(Object.keys(options) as K[]).map((key) => (
        <button key={key} type="button" aria-pressed={key === value} onClick={() => onChange(key)}>
          {options[key]}
        </button>
      ))}
    </fieldset>
  );
}

/** Reports its text when the typing pauses. */
export function SearchBox({
  label,
  value,
  onChange,
}: {
  label: string;
  value: string;
  onChange: (value: string) => void;
}) {
  const [draft, setDraft] = useState<string>();
  const report = useEffectEvent(onChange);
  if (draft === value) {
    setDraft(undefined);
  }
  useEffect(() => {
    const timer = draft === undefined ? undefined : setTimeout(() => report(draft), TYPING_PAUSE_MILLIS);
    return () => clearTimeout(timer);
  }, [draft]);
  return (
    <div className="search">
      <Search />
      <input
        type="search"
        aria-label={label}
        placeholder={label}
        spellCheck={false}
        value={draft ?? value}
        onChange={(event) => setDraft(event.target.value)}
      />
    </div>
  );
}
