// Re-exports the used parts of Google's library.
// In the bundle, `import()` of a CommonJS package has no named exports, so this file is loaded lazily instead.
export { GoogleAuth, gaxios, gcpMetadata } from "google-auth-library";
