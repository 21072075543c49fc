// The dialogs of configurations and drafts. kit/dialogs.js describes a case.
export default {};
