import { defineConfig } from '@playwright/test';

// The deadlines only end a run that has failed: a loaded machine may stand still for many seconds.
const patience = Number(process.env.ROLLCALL_PATIENCE_SECONDS ?? 60) * 1000;

export default defineConfig({
  workers: 1,
  grepInvert: process.env.ROLLCALL_E2E === 'long' ? undefined : /@daily/,
  maxFailures: 3,
  forbidOnly: true,
  timeout: 10 * patience,
  expect: { timeout: patience, toPass: { timeout: patience } },
  reporter: './kit/reporter.js',
  use: {
    actionTimeout: patience,
    locale: 'en-US',
    viewport: { width: 1366, height: 860 },
    screenshot: 'only-on-failure',
    contextOptions: { reducedMotion: 'reduce' },
    launchOptions: {
      executablePath: process.env.ROLLCALL_CHROMIUM,
      // On a busy machine, Chromium can drop the animated scroll of a key such as End.
      args: ['--disable-gpu', '--disable-quic', '--disable-smooth-scrolling'],
    },
  },
});
