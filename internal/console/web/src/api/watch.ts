import { useDocumentVisibility } from '@mantine/hooks';
import { EventSourceParserStream } from 'eventsource-parser/stream';
import { useEffect, useState } from 'react';
import type { ServiceKey } from '../app/location';
import { api, bodyOf, hasStatus, withQuery, type Schemas } from './client';
import { refreshWatched, type QueryOf } from './queries';

type Scope = QueryOf<'/watch'>;

const retryMs = 1000;
const retryRefusedMs = 60_000;
const minPauseMs = 250;

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

let stale = false;
let refreshing = false;

/** Merges any number of events into one refresh at a time. A slow node is asked less often. */
async function markStale() {
  stale = true;
  if (refreshing) return;
  refreshing = true;
  while (stale) {
    stale = false;
    const start = performance.now();
    await refreshWatched();
    await pause(Math.max(minPauseMs, 2 * (performance.now() - start)));
  }
  refreshing = false;
}

/** Reads one stream to its end. It starts at the node's present index, which spares it the full state. */
async function readStream(scope: Scope, signal: AbortSignal, onOpen: () => void) {
  const { applied } = await bodyOf(api.GET('/status', { signal }));
  const { response } = await api.GET('/watch', {
    ...withQuery({ ...scope, index: applied }),
    parseAs: 'stream',
    signal,
  });
  onOpen();
  void markStale();
  const sink = new WritableStream<{ data: string }>({
    write({ data }) {
      const event: Schemas['WatchEvent'] = JSON.parse(data);
      if (event.reset) throw new Error('reconnecting is cheaper than reading the full state');
      void markStale();
    },
  });
  await response.body?.pipeThrough(new TextDecoderStream()).pipeThrough(new EventSourceParserStream()).pipeTo(sink);
}

async function follow(scope: Scope, signal: AbortSignal, setOpen: (open: boolean) => void) {
  while (!signal.aborted) {
    const failure = await readStream(scope, signal, () => setOpen(true)).catch((error: unknown) => error);
    setOpen(false);
    // Not 401: a restarted node says so until it has loaded the accounts.
    await pause(hasStatus(failure, 403) || hasStatus(failure, 400) ? retryRefusedMs : retryMs);
  }
}

/**
 * Refreshes the page whenever the service (without one: its namespace) changes, and reports whether the stream is
 * open. A hidden tab gives up its stream, because a browser has only six connections to a host.
 */
export function useWatch({ namespace, group, service }: ServiceKey): boolean {
  const [open, setOpen] = useState(false);
  const visible = useDocumentVisibility() === 'visible';
  useEffect(() => {
    if (!visible) return;
    const stop = new AbortController();
    void follow(
      service ? { namespace, group, service } : { namespace, group: '*', services: '*' },
      stop.signal,
      setOpen,
    );
    return () => stop.abort();
  }, [namespace, group, service, visible]);
  return open;
}
