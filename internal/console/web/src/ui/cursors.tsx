import { Pager, pageSize } from './DataTable';
import { usePlace } from './place';

/** The pages of a list that the server cuts. Another filter starts at the first page. */
export function useCursors(filter: unknown) {
  const scope = JSON.stringify(filter);
  const [trail, setTrail] = usePlace(`cursors of ${scope}`, { scope, cursors: [] as string[] });
  const cursors = trail.scope === scope ? trail.cursors : [];
  const turn = (page: number, next?: string) => {
    if (page < cursors.length) setTrail({ scope, cursors: cursors.slice(0, page) });
    else if (next && next !== cursors.at(-1)) setTrail({ scope, cursors: [...cursors, next] });
  };
  const pager = (next?: string, total = 0) =>
    (next || cursors.length > 0) && (
      <Pager
        page={cursors.length}
        pages={next ? Math.max(cursors.length + 2, Math.ceil(total / pageSize)) : cursors.length + 1}
        onChange={(page) => turn(page, next)}
      />
    );
  return { cursor: cursors.at(-1), pager, rewind: () => setTrail({ scope, cursors: [] }) };
}
