package cli

import (
	"context"
	"errors"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/conf"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

var errDialect = errors.New("want native, flinkx or datax")

// jobFlags are the flags of every command that reads a job file.
type jobFlags struct {
	params  []string
	dialect string
	strict  bool
	// backFill and acceptDeleted are set only by the commands that call add.
	backFill      job.Range
	acceptDeleted bool
}

// add adds all flags.
func (f *jobFlags) add(cmd *cobra.Command) {
	f.addFileFlags(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.backFill.From, "from", "", "back-fill an incremental job: read the rows above this `VALUE` of increColumn, and keep the position")
	flags.StringVar(&f.backFill.Until, "until", "", "back-fill an incremental job: read the rows up to and including this `VALUE` (default: the position)")
	flags.BoolVar(&f.acceptDeleted, "accept-deleted", false, "with --from, --until or --again: you have removed the rows from the target that the run would write twice")
}

// addFileFlags adds the flags that say how the file is read.
func (f *jobFlags) addFileFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringArrayVarP(&f.params, "param", "p", nil, "value of a variable, as name=value")
	flags.StringVar(&f.dialect, "dialect", "", "read the file as native, flinkx or datax job (default: detected)")
	flags.BoolVar(&f.strict, "strict", false, "treat warnings and secrets in clear text as errors")
}

// loadJob reads a job file ("-" is standard input) and prints its diagnostics on standard error.
func (e *env) loadJob(cmd *cobra.Command, path string, f *jobFlags) (*job.Spec, error) {
	spec, found, err := e.readJob(cmd, path, f)
	if err != nil {
		return nil, err
	}
	if err := e.printDiagnostics(path, found); err != nil {
		return nil, err
	}
	e.offerKeytabs(spec)
	return spec, e.completeDirty(spec)
}

// quickstart is the name of the embedded sample job.
const quickstart = "quickstart"

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// readJob is loadJob without the printing.
func (e *env) readJob(cmd *cobra.Command, path string, f *jobFlags) (*job.Spec, []job.Diagnostic, error) {
	for name, value := range map[string]string{"from": f.backFill.From, "until": f.backFill.Until} {
		if value == "" && cmd.Flags().Changed(name) { // an unset variable of a script
			return nil, nil, usage(cmd, errors.New("--"+name+" is empty"))
		}
	}
	isBackFill := f.backFill != job.Range{}
	if f.acceptDeleted && !isBackFill && !cmd.Flags().Changed("again") {
		return nil, nil, usage(cmd, errors.New("--accept-deleted needs --from, --until or --again"))
	}
	spec, found, err := e.parseJob(cmd, path, f)
	if spec != nil {
		spec.AcceptDeleted = f.acceptDeleted
		if isBackFill {
			spec.Range = &f.backFill
		}
	}
	return spec, found, err
}

func (e *env) parseJob(cmd *cobra.Command, path string, f *jobFlags) (*job.Spec, []job.Diagnostic, error) {
	params, err := job.ParseParams(f.params)
	if err != nil {
		return nil, nil, usage(cmd, err)
	}
	o := job.LoadOptions{Params: params, Registry: e.registry, Site: e.site, Strict: f.strict, Getenv: e.lookup,
		Dialect: plugins.Dialect(f.dialect)}
	switch o.Dialect {
	case "", plugins.DialectNative, plugins.DialectFlinkX, plugins.DialectDataX:
	default:
		return nil, nil, usage(cmd, errcode.New(errcode.Usage, "--dialect "+f.dialect, errDialect))
	}
	if path == quickstart && !exists(path) {
		spec, found := job.Parse(path, conf.Quickstart, o)
		return spec, found, nil
	}
	if path != "-" {
		spec, found := job.Load(path, o)
		return spec, found, nil
	}
	text, err := io.ReadAll(io.LimitReader(e.stdin, 8<<20))
	if err != nil {
		return nil, nil, errcode.New(job.CodeUnreadable, "read standard input", err)
	}
	spec, found := job.Parse("standard input", text, o)
	return spec, found, nil
}

// resolveSecrets replaces references to secrets by their values, which are masked from now on. The result
// must not be printed or stored.
func (e *env) resolveSecrets(ctx context.Context, spec *job.Spec) (*job.Spec, error) {
	open, found := e.tryResolveSecrets(ctx, spec)
	return open, e.printDiagnostics("secrets", found)
}

// tryResolveSecrets is resolveSecrets, but returns the diagnostics instead of printing them.
func (e *env) tryResolveSecrets(ctx context.Context, spec *job.Spec) (*job.Spec, []job.Diagnostic) {
	world := job.ProcessEnvironment()
	world.Getenv = e.lookup
	world.Credential = func(alias string) (string, error) { return e.files.Credential(ctx, alias) }
	open, secrets, found := spec.Resolve(world)
	e.mask.Add(secrets...)
	return open, found
}
