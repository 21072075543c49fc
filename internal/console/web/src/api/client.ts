import createClient from 'openapi-fetch';
import { t } from '../i18n';
import { prefix } from './paths';
import type { components, paths } from './schema';

/** The types of the API, generated from docs/openapi.json. */
export type Schemas = components['schemas'];

/** The routes, without their common prefix. */
export type Routes = { [Path in keyof paths as Path extends `/api/v1${infer Rest}` ? Rest : never]: paths[Path] };

export class ApiError extends Error {
  constructor(
    message: string,
    readonly status: number,
    readonly refusal?: Schemas['Error'],
  ) {
    super(message, { cause: refusal?.cause });
  }
}

export const hasStatus = (error: unknown, status: number) => error instanceof ApiError && error.status === status;

/** Whether the same request would fail again, unlike during an outage. */
export const isRefusal = (error: unknown) => error instanceof ApiError && error.status < 500;

/** A write that the node may or may not have stored. */
export class LostResponse extends Error {
  constructor(message = t('The response was lost. It may have been stored.')) {
    super(message);
  }
}

function writes({ method, url }: Request, path: string) {
  const onlyAsks =
    /\/(plan|secrets|rollout|login|logout|oidc)\b/.test(path) || new URL(url).searchParams.has('dryRun', 'true');
  return method !== 'GET' && !onlyAsks;
}

/** Whether a write rested on a state that is no longer the present one. */
export const isConflict = (error: unknown) =>
  hasStatus(error, 412) || (error instanceof ApiError && error.refusal?.code === 'already_exists');

export const changedMeanwhile = () => t('Someone else changed this meanwhile. Check the new values and try again.');

/** The server accepts the login cookie only beside this header. */
export const consoleHeader = { 'X-Rollcall-Console': '1' };

let clockOffset = 0;

/** The time in milliseconds, corrected when the browser's clock is far from the server's. */
export const serverNow = () => Date.now() + clockOffset;

export const api = createClient<Routes>({ baseUrl: `${prefix}/api/v1`, headers: consoleHeader, cache: 'no-store' });

api.use({
  onError: ({ request, schemaPath }) =>
    writes(request, schemaPath) ? new LostResponse() : new Error(t('This node does not answer.')),
  async onResponse({ request, schemaPath, response }) {
    const offset = Date.parse(response.headers.get('Date') ?? '') - Date.now();
    clockOffset = Math.abs(offset) > 3000 ? offset : 0;
    if (response.ok) return;
    const body: Partial<Schemas['ErrorResponse']> = await response.json().catch(() => ({})); // a proxy sends HTML
    const unknown = [502, 504].includes(response.status) || body.error?.code === 'outcome_unknown';
    if (unknown && writes(request, schemaPath)) throw new LostResponse();
    const message = response.status === 412 ? changedMeanwhile() : body.error?.message;
    throw new ApiError(message ?? `HTTP ${response.status}`, response.status, body.error);
  },
});

/** Request options with query parameters; empty ones are left out. */
export function withQuery<const Query extends object>(query: Query) {
  return { params: { query: Object.fromEntries(Object.entries(query).filter(([, value]) => value !== '')) as Query } };
}

/** The body of a response. A failure has been thrown before. */
export const bodyOf = async <T>(call: Promise<{ data?: T }>) => (await call).data as T;
