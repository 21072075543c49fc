import { hasStatus } from '../api/client';
import { useApi } from '../api/queries';
import { CallerContext } from '../api/session';
import { language } from '../i18n';
import { Loaded } from '../ui/status';
import { Login } from './Login';
import { Shell } from './Shell';

/** Shows the login page or the console. The key renders everything anew in another language. */
export function App() {
  const key = language.use();
  const identity = useApi('/whoami');
  if (hasStatus(identity.error, 401)) return <Login key={key} ended={identity.data !== undefined} />;
  return (
    <Loaded key={key} query={identity}>
      {(caller) => (
        <CallerContext value={caller}>
          <Shell />
        </CallerContext>
      )}
    </Loaded>
  );
}
