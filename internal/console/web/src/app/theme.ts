import { createTheme, v8CssVariablesResolver, type CSSVariablesResolver } from '@mantine/core';

export const theme = createTheme({
  primaryColor: 'indigo',
  primaryShade: 8,
  defaultRadius: 'md',
  respectReducedMotion: true,
  cursorType: 'pointer',
  fontWeights: { medium: '500' },
  black: '#182033',
  fontFamily: 'Inter, system-ui, "Segoe UI", Roboto, "PingFang SC", "Microsoft YaHei", sans-serif',
  headings: { fontWeight: '600', sizes: { h1: { fontSize: '1.45rem' }, h2: { fontSize: '0.95rem' } } },
  colors: {
    dark: [
      '#e2e6ef',
      '#c3c9d6',
      '#a0a9bb',
      '#7a8499',
      '#303849',
      '#272e3d',
      '#1f2532',
      '#171c27',
      '#10141c',
      '#0b0e14',
    ],
  },
  components: {
    Anchor: { defaultProps: { inherit: true } },
    Checkbox: { defaultProps: { radius: 'sm' } },
    // Outside a section, a header element would be a second banner of the page.
    ModalHeader: { defaultProps: { role: 'presentation' } },
  },
});

/** Every text color has a contrast of 4.5:1 or more on the backgrounds of its scheme (WCAG AA). */
export const variables: CSSVariablesResolver = (theme) => {
  const translucent = v8CssVariablesResolver(theme); // tints such as that of the current link show the surface below
  return {
    variables: {},
    light: {
      ...translucent.light,
      '--canvas': '#f6f7fa',
      '--line': '#e3e6ed',
      '--good': '#116b45',
      '--warn': '#8a4b00',
      '--bad': '#b3222a',
      '--mantine-color-dimmed': '#586174',
      '--mantine-color-placeholder': '#6b7385',
      '--mantine-color-error': '#b3222a',
    },
    dark: {
      ...translucent.dark,
      '--canvas': '#10141c',
      '--line': '#29303f',
      '--good': '#5fd3a0',
      '--warn': '#f3bd62',
      '--bad': '#ff9494',
      '--mantine-color-dimmed': '#a0a9bb',
      '--mantine-color-placeholder': '#939db0',
      '--mantine-color-error': '#ff9494',
      '--mantine-color-anchor': '#9db1ff',
    },
  };
};
