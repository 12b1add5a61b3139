// Package submit starts a run on YARN. It checks queue and nodes, uploads the program to
// where every container can fetch it, and submits the application.
//
//	findings, err := submit.CheckCluster(ctx, client, requirements)
//	binary, err := submit.UploadBinary(ctx, files, staging, program, unique)
//	report, err := submit.Submit(ctx, client, submit.Application{Binary: binary.String(), ...})
//
// Guarantees:
//
//   - CheckCluster finds what YARN would refuse (queue, size, label) before anything is
//     written.
//   - Each version of the program is uploaded once. Its folder is named after the
//     SHA-256 of its bytes. The file appears there only when it is complete.
//   - Only the credentials of the ApplicationMaster contain the application secret.
package submit
