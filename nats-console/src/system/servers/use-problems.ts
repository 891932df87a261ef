import { problemsOf } from '../../overview/findings';
import { useFindings } from '../../overview/use-findings';
import type { Server } from './system';

/** What is wrong with a server. It passes its health check with some problems, such as a disk that hangs. */
export function useProblems(server: Server | undefined): string[] {
  const { report } = useFindings();
  if (!server) return [];
  const found = problemsOf(server, report?.findings ?? []).map(
    ({ title, cause, remedy }) => `${title}. ${cause} ${remedy}`,
  );
  return server.problem ? [server.problem, ...found] : found;
}
