import { stripVTControlCharacters } from 'node:util';

/** Prints one ok or FAIL line for each scenario, as the other suites under test/ do. */
export default class Reporter {
  onStdOut(chunk) {
    process.stdout.write(chunk);
  }

  onError(error) {
    console.log(stripVTControlCharacters(error.stack ?? error.message));
  }

  onTestEnd(test, { status, duration, errors }) {
    console.log(`${status === 'passed' ? 'ok  ' : 'FAIL'}  console: ${test.title} (${Math.round(duration / 1000)} s)`);
    errors.forEach(this.onError);
  }
}
