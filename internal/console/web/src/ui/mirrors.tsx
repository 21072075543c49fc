import type { Schemas } from '../api/client';
import { t } from '../i18n';
import { formatDuration } from '../i18n/format';
import { sentence } from '../i18n/sentences';
import { Notice, type Tone } from './status';
import { UserText } from './text';

type Mirror = Schemas['Mirror'];

export const mirrorTone = ({ state }: Mirror): Tone =>
  state === 'live' ? 'good' : state === 'stale' || state === 'expired' ? 'bad' : 'warn';

/** The age at which a stale mirror is emptied. */
const lifeOf = ({ contact, keptUntil, ttlMs }: Mirror) =>
  contact && keptUntil ? Math.max(ttlMs, Date.parse(keptUntil) - Date.parse(contact)) : ttlMs;

const troubleOf = ({ namespace, link, state, contact, ageMs }: Mirror, lifeMs: number) =>
  [
    t('Mirror {namespace} of link {link} is {state}.', { namespace, link, state: t(state) }),
    contact && t('Last contact: {time} ago.', { time: formatDuration(ageMs) }),
    state === 'stale' &&
      ageMs < lifeMs &&
      t('Its instances may be gone, and it is emptied in {time}.', { time: formatDuration(lifeMs - ageMs) }),
  ]
    .filter(Boolean)
    .join(' ');

/** The mirrors that are not live, and what may be done in the one that the page shows. */
export function MirrorNotices({ ailing = [], shown }: { ailing?: Mirror[]; shown?: Mirror }) {
  return (
    <>
      {ailing.map((mirror) => (
        <Notice key={mirror.namespace} tone={mirrorTone(mirror)}>
          <UserText text={troubleOf(mirror, lifeOf(mirror))} max={600} />
          {mirror.problem && (
            <div>
              {t('Cause')}: <UserText text={sentence(mirror.problem)} max={600} />
            </div>
          )}
        </Notice>
      ))}
      {shown && (
        <Notice tone="plain">
          <UserText
            max={600}
            text={t(
              'Read-only: link {link} copies namespace {source} of another cluster. Only drains are possible, and they affect only this site.',
              shown,
            )}
          />
        </Notice>
      )}
    </>
  );
}
