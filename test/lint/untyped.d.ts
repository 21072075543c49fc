// The dependencies of the checked files are not installed; what they export has the type any.
declare module '*';
