import js from '@eslint/js';
import { defineConfig } from 'eslint/config';
import reactHooks from 'eslint-plugin-react-hooks';
import globals from 'globals';
import typescript from 'typescript-eslint';

// Paths are relative to the root of the repository, where ESLint runs.
export default defineConfig(
  {
    files: ['**/*.{js,mjs,cjs,jsx}'],
    extends: [js.configs.recommended],
    languageOptions: { globals: globals.node, parserOptions: { ecmaFeatures: { jsx: true } } },
  },
  {
    // The browser tests pass functions to the page.
    files: ['internal/console/web/**', 'test/console/**'].map((folder) => `${folder}/*.{js,mjs,jsx}`),
    languageOptions: { globals: globals.browser },
  },
  {
    // Rules such as no-floating-promises take their types from the nearest tsconfig.json.
    files: ['**/*.{ts,mts,cts,tsx}'],
    extends: [js.configs.recommended, typescript.configs.recommendedTypeChecked],
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: process.cwd() } },
    plugins: { 'react-hooks': reactHooks },
    rules: { 'react-hooks/rules-of-hooks': 'error', 'react-hooks/exhaustive-deps': 'error' },
  },
);
