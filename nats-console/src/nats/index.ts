export * from './errors';
export * from './queries';
export * from './requests';
export * from './session';
export * from './subjects';
