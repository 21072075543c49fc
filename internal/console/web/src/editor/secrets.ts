// The node decides what looks like a secret, so that the console masks exactly what the command line does.
import { useQuery } from '@tanstack/react-query';
import { api, bodyOf } from '../api/client';
import { pace, requestDeadline } from '../api/queries';
import { Layout } from './lines';

export const mask = '••••••';

/** Offsets in a line. */
export type Span = [from: number, to: number];

export interface Secrets {
  /** The text that was searched, as the editor has it: with LF as its line end, and without a byte order mark. */
  content: string;
  /** The secrets of each line, in order. */
  spans: Span[][];
  /** The node did not answer, so every line counts as a secret. */
  failed?: boolean;
}

export const wholeLines = (lines: string[]) => lines.map((line): Span[] => (line ? [[0, line.length]] : []));

function byLine(lines: string[], ranges: Span[]) {
  const spans = lines.map((): Span[] => []);
  let line = 0;
  let start = 0;
  for (const [from, to] of ranges) {
    while (from > start + lines[line]!.length) start += lines[line++]!.length + 1;
    spans[line]!.push([from - start, to - start]);
  }
  return spans;
}

async function findSecrets(text: string, groups: string[]): Promise<Secrets> {
  const { lines } = new Layout(text);
  const content = lines.join('\n');
  if (!content) return { content, spans: [] };
  return bodyOf(api.POST('/configs/secrets', { body: { content, groups }, signal: requestDeadline() })).then(
    ({ ranges }) => ({ content, spans: byLine(lines, ranges as Span[]) }),
    () => ({ content, spans: wholeLines(lines), failed: true }),
  );
}

/** The secrets of a text that comes from or goes to some groups. With keep, the last answer stays while the next loads. */
export function useSecrets(text: string, groups: string[], keep = false) {
  return useQuery<Secrets>({
    queryKey: ['secrets', groups, text],
    queryFn: () => findSecrets(text, groups),
    placeholderData: (previous) => (keep ? previous : undefined),
    refetchInterval: ({ state }) => (state.data?.failed ? pace().refetchInterval : false),
    staleTime: 'static',
    structuralSharing: false,
    gcTime: 0,
  }).data;
}

/** A line with a mask in place of each span. The mask does not tell the length. */
export function masked(line: string, spans: Span[]) {
  const starts = [0, ...spans.map(([, to]) => to)];
  return starts.map((start, i) => line.slice(start, spans[i]?.[0])).join(mask);
}
