import { useDebouncedValue } from '@mantine/hooks';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import { requestDeadline, useOutcome, type QueryOf } from '../../api/queries';

interface Plans {
  '/fallback/plan': Schemas['FallbackPlan'];
  '/namespace/plan': Schemas['NamespacePlan'];
  '/drain/plan': Schemas['DrainPlan'];
  '/standing-drain/plan': Schemas['StandingDrainPlan'];
}

/** The last plan stays while another loads. It is settled once that of this very query has come, or has failed. */
export function usePlan<Path extends keyof Plans>(path: Path, query: QueryOf<Path>, enabled: boolean) {
  const route: keyof Plans = path;
  const wanted = JSON.stringify(query);
  const [asked] = useDebouncedValue(wanted, 150);
  const result = useQuery({
    queryKey: [path, asked],
    queryFn: () => bodyOf<unknown>(api.GET(route, { ...withQuery(JSON.parse(asked)), signal: requestDeadline() })),
    enabled: enabled && asked === wanted,
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  const known = result.dataUpdatedAt > 0;
  const failed = !known && result.errorUpdateCount > 0;
  const { data, error } = useOutcome({ data: failed ? undefined : result.data, error: result.error });
  return { plan: data as Plans[Path] | undefined, error, settled: asked === wanted && (known || failed) };
}

/** The services for which the node's verdict is a new outage, with or without a consumer. */
export const emptiedBy = ({ verdicts = [] }: Schemas['DrainPlan']) =>
  verdicts.filter(({ worse, verdict, clusters }) => worse && verdict === 'outage' && !clusters);
