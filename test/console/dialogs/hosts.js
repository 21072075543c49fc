// The dialogs of instances and hosts. kit/dialogs.js describes a case.
export default {};
