// Exports what is used of Google's library.
// In the bundle, `import()` of a CommonJS package gives no names. So this file is what is loaded late.
export { GoogleAuth, gaxios, gcpMetadata } from "google-auth-library";
