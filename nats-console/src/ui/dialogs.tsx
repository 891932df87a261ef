import { X } from 'lucide-react';
import { type ReactNode, useLayoutEffect, useRef, useState } from 'react';
import { type Action, useAction } from './actions';
import { Button, type ButtonProps, Field, Form, IconButton } from './controls';
import { ErrorNotice } from './states';

interface DialogProps {
  title: string;
  /** A drawer is for the details of a row. */
  kind?: 'dialog' | 'drawer';
  /** While a request runs that closing would not take back. */
  isLocked?: boolean;
  onClose: () => void;
  children: ReactNode;
}

/** Open while it is rendered. */
export function Dialog({ title, kind = 'dialog', isLocked, onClose, children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const element = dialog.current;
    element?.showModal();
    element?.querySelector<HTMLElement>('input, textarea, select')?.focus();
    return () => element?.close();
  }, []);
  return (
    <dialog
      ref={dialog}
      className={kind}
      aria-label={title}
      closedby={isLocked ? 'none' : kind === 'drawer' ? 'any' : undefined}
      onCancel={(event) => isLocked && event.preventDefault()}
      onClose={(event) => event.target === event.currentTarget && onClose()}
    >
      <header>
        <h2>{title}</h2>
        <IconButton icon={X} label="Close" disabled={isLocked} onClick={onClose} />
      </header>
      <div className="stack">{children}</div>
    </dialog>
  );
}

interface ActionDialogProps {
  title: string;
  /** The text of the button that runs the action. */
  verb: string;
  /** For an action that destroys data: the name that has to be typed. */
  confirmName?: string;
  action: Action<FormData>;
  /** Whether the running action ends without an effect when its signal aborts. Otherwise it cannot be cancelled. */
  canAbort?: boolean;
  onDone?: () => void;
  children: ReactNode;
}

/** A name counts as it is displayed: nobody can see how its accents are encoded, or which blanks it has. */
function confirms(typed: string, name: string): boolean {
  const displayed = (text: string) =>
    text
      .replace(/\p{Default_Ignorable_Code_Point}/gu, '')
      .replace(/[\s\p{Cc}]+/gu, ' ')
      .trim()
      .normalize();
  return typed === name || (typed !== '' && displayed(typed) === displayed(name));
}

/** A form that runs an action, and shows why that has failed. */
export function ActionDialog({
  title,
  verb,
  confirmName,
  action,
  canAbort,
  onDone,
  onClose,
  children,
}: ActionDialogProps & { onClose: () => void }) {
  const [typed, setTyped] = useState('');
  const run = useAction(action, () => {
    onClose();
    onDone?.();
  });
  const destroys = confirmName !== undefined;
  const isLocked = run.isPending && !canAbort;
  return (
    <Dialog title={title} isLocked={isLocked} onClose={onClose}>
      <Form onSubmit={run.mutate}>
        {children}
        {destroys && (
          <Field label={`Type ${confirmName} to confirm`}>
            <input
              autoComplete="off"
              autoCapitalize="none"
              value={typed}
              onChange={(event) => setTyped(event.target.value)}
            />
          </Field>
        )}
        <ErrorNotice error={run.error} />
        <div className="row end">
          <Button disabled={isLocked} onClick={onClose}>
            Cancel
          </Button>
          <Button
            type="submit"
            variant={destroys ? 'danger' : 'primary'}
            busy={run.isPending}
            disabled={destroys && !confirms(typed, confirmName)}
          >
            {verb}
          </Button>
        </div>
      </Form>
    </Dialog>
  );
}

/** A button that opens an `ActionDialog`; its text is `label`, or the verb. */
export function ActionButton({
  label,
  icon,
  needs,
  variant,
  disabled,
  ...dialog
}: ActionDialogProps & { label?: string } & Pick<ButtonProps, 'icon' | 'needs' | 'variant' | 'disabled'>) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button icon={icon} needs={needs} variant={variant} disabled={disabled} onClick={() => setOpen(true)}>
        {label ?? dialog.verb}
      </Button>
      {isOpen && <ActionDialog {...dialog} onClose={() => setOpen(false)} />}
    </>
  );
}
