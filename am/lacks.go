package am

import (
	"context"

	"github.com/weft-hadoop/weft/am/catalogues"
	"github.com/weft-hadoop/weft/internal/run/job"
)

func (m *Master) catalogueOptions() catalogues.Options {
	return catalogues.Options{Spec: m.o.Spec, Run: m.o.Run, Registry: m.o.Registry, Log: m.o.Log}
}

// findLacks compares the catalogues when all rows are in the target. The master of a table leaves that to its lender.
func (m *Master) findLacks(ctx context.Context) {
	if m.loan != nil || !m.o.Spec.IsCopy() || m.continuesLog() {
		return
	}
	copies := []catalogues.Copy{{Spec: m.o.Spec, Plan: func() *job.Plan { return m.plan }}}
	if m.tables != nil {
		copies = nil
		for _, one := range m.o.Spec.ForTables(m.tables.list.Tables) {
			copies = append(copies, catalogues.Copy{Spec: one, Plan: func() *job.Plan {
				plan, _ := m.folder.Table(job.TableRun(m.o.Run, one.Table.Name)).Plan(ctx) // without it, columns are compared by their names
				return plan
			}})
		}
	}
	m.lacks = job.MaskLacks(catalogues.Lacks(ctx, m.catalogueOptions(), copies), m.o.Mask) // read after all goroutines have ended
	if err := m.o.Root.MarkKnownLacks(ctx, job.WithRoute(m.o.Spec.Name, m.o.Spec.Route), m.lacks); err != nil {
		m.o.Log.Debug("remember what the target lacks", "err", err)
	}
}
