/** The allow and deny lists of a user. */
export interface SubjectRules {
  allow?: string[];
  deny?: string[];
}

/** Whether every subject that `subject` stands for matches `filter`. */
export function matches(filter: string, subject: string): boolean {
  const wanted = filter.split('.');
  const tokens = subject.split('.');
  const hasLength = wanted.at(-1) === '>' ? tokens.length >= wanted.length : tokens.length === wanted.length;
  return (
    hasLength &&
    wanted.every((token, i) => token === '>' || token === tokens[i] || (token === '*' && tokens[i] !== '>'))
  );
}

/** Whether the rules permit the subject; with wildcards, whether they permit some of its subjects. */
export function permits(rules: SubjectRules | undefined, subject: string): boolean {
  const isAllowed =
    !rules?.allow?.length || rules.allow.some((filter) => matches(filter, subject) || matches(subject, filter));
  return isAllowed && !rules?.deny?.some((filter) => matches(filter, subject));
}

/** Whether it is a subject or a filter. Only the blanks of ASCII separate the parts of a protocol line. */
export function isSubject(subject: string): boolean {
  const tokens = subject.split('.');
  return !/[ \t\r\n\f]/.test(subject) && !tokens.includes('') && !tokens.slice(0, -1).includes('>');
}

/** Returns the subject, or throws. Names from a URL or a message must not end a protocol line. */
export function checkSubject(subject: string, wildcards: 'literal' | 'filter' = 'literal'): string {
  const tokens = subject.split('.');
  if (!isSubject(subject)) {
    throw new Error(`“${subject}” is not a subject. Use tokens without blanks, separated by dots, such as orders.new.`);
  }
  if (wildcards === 'literal' && (tokens.includes('*') || tokens.includes('>'))) {
    throw new Error(`“${subject}” has a wildcard. A message needs a literal subject.`);
  }
  return subject;
}
