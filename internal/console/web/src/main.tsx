import '@mantine/core/styles.layer.css';
import '@mantine/notifications/styles.layer.css';
import './ui/ui.css';
import { MantineProvider } from '@mantine/core';
import { QueryClientProvider } from '@tanstack/react-query';
import { setNonce } from 'get-nonce';
import { createRoot } from 'react-dom/client';
import { Router, type AroundNavHandler } from 'wouter';
import { prefix } from './api/paths';
import { queryClient } from './api/queries';
import { resumeOidc } from './api/signin';
import { App, SigningIn } from './app/App';
import { noteNavigation } from './app/focus';
import { theme, variables } from './app/theme';
import { mayLeave } from './app/unsaved';

// The theme and the scroll lock of dialogs create style elements, which the content security policy admits by nonce.
const nonce = document.querySelector<HTMLElement>('meta[property=csp-nonce]')?.nonce ?? '';
setNonce(nonce);

/** A filter only replaces the history entry, and is no navigation. */
const aroundNav: AroundNavHandler = (go, to, options) => {
  if (options?.replace) return go(to, options);
  if (!mayLeave()) return;
  go(to, options);
  noteNavigation();
};

const signingIn = resumeOidc();

createRoot(document.getElementById('root')!).render(
  <MantineProvider theme={theme} cssVariablesResolver={variables} defaultColorScheme="auto" getStyleNonce={() => nonce}>
    <QueryClientProvider client={queryClient}>
      <Router base={`${prefix}/ui`} aroundNav={aroundNav}>
        {signingIn ? <SigningIn outcome={signingIn} /> : <App />}
      </Router>
    </QueryClientProvider>
  </MantineProvider>,
);
