import type { Schemas } from '../../api/client';
import type { t } from './words';

type Plan = Schemas['StandingDrainPlan'];
type Doubt = [Parameters<typeof t>[0], Record<string, string>?];

/** Whether a new rule names instances and finds none. One such as "outside our network" matches nothing while all is well. */
export const misses = ({ matched, present, partial, unmatched = [] }: Plan, select: string[]) =>
  !present &&
  !partial &&
  (unmatched.some(({ term }) => select.includes(term)) ||
    (matched === 0 && select.some((term) => !term.includes('!='))));

/** The signs that a standing drain does something else than its author thinks. end is its time limit, or Infinity. */
export function doubtsAbout(plan: Plan, select: string[], end: number) {
  const { present, partial, unmatched = [] } = plan;
  const doubts: Doubt[] = [];
  if (partial)
    doubts.push(['You may not read all that the selector covers, so other services may lose their last instance.']);
  if (present) {
    if (end < (present.until ? Date.parse(present.until) : Infinity))
      doubts.push(['It will end earlier than it would now.']);
    return doubts; // the selector was accepted before, and its instances may have been stopped since
  }
  for (const { term, found } of unmatched)
    doubts.push(
      found
        ? [
            'No instance matches “{term}”: the instances have values such as {found}.',
            { term, found: found.join(', ') },
          ]
        : ['No instance matches “{term}”: check the selector, the namespace and the service.', { term }],
    );
  if (unmatched.length === 0 && misses(plan, select))
    doubts.push(['No instance matches all terms of the selector together.']);
  return doubts;
}
