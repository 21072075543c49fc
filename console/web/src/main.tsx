import '@mantine/core/styles.layer.css';
import '@mantine/notifications/styles.layer.css';
import './ui/ui.css';
import { MantineProvider } from '@mantine/core';
import { QueryClientProvider } from '@tanstack/react-query';
import { setNonce } from 'get-nonce';
import { createRoot } from 'react-dom/client';
import { Router } from 'wouter';
import { prefix } from './api/paths';
import { queryClient } from './api/queries';
import { resumeOidc } from './api/signin';
import { App, SigningIn } from './app/App';
import { theme, variables } from './app/theme';
import { mayLeave } from './app/unsaved';

// The theme and the scroll lock of dialogs create style elements, which the content security policy admits by nonce.
const nonce = document.querySelector<HTMLElement>('meta[property=csp-nonce]')?.nonce ?? '';
setNonce(nonce);

const signingIn = resumeOidc();

createRoot(document.getElementById('root')!).render(
  <MantineProvider theme={theme} cssVariablesResolver={variables} defaultColorScheme="auto" getStyleNonce={() => nonce}>
    <QueryClientProvider client={queryClient}>
      <Router
        base={`${prefix}/ui`}
        aroundNav={(go, to, options) => (options?.replace || mayLeave()) && go(to, options)}
      >
        {signingIn ? <SigningIn outcome={signingIn} /> : <App />}
      </Router>
    </QueryClientProvider>
  </MantineProvider>,
);
