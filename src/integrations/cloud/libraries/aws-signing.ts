// Re-exports the used parts of the AWS signer.
// In the bundle, `import()` of a CommonJS package has no named exports, so this file is loaded lazily instead.
export { Sha256 } from "@smithy/core/checksum";
export { SignatureV4 } from "@smithy/signature-v4";
