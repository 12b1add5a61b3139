package cli

import "github.com/spf13/pflag"

// addStagingFlags adds the flags that choose and mask the rows of a staging copy.
func (f *copyFlags) addStagingFlags(flags *pflag.FlagSet) {
	flags.StringArrayVar(&f.TableWhere, "table-where", nil, "copy only the rows of one table for which a condition is true, as `TABLE:CONDITION`")
	flags.StringVar(&f.Subset, "subset", "", "copy the rows of this `TABLE[:CONDITION]`, their children by foreign keys, and the parents that these need")
	flags.Int64Var(&f.SubsetRows, "subset-rows", 0, "start the subset at only `N` rows, those with the lowest primary keys")
	flags.StringSliceVar(&f.SubsetWhole, "subset-whole", nil, "add all rows of these `TABLES` to the subset")
	flags.StringSliceVar(&f.SubsetChildren, "subset-children", nil, "add the rows of these `TABLES` that refer to any row of the subset, such as the translations of its products")
	flags.StringVar(&f.MaskKey, "mask-key", "", "let --mask keep unique values unique and joins intact, with the secret key in this `FILE` of random bytes, or at a reference such as '${env:KEY}'; see weft help masks")
	flags.IntVar(&f.Pseudonyms, "pseudonyms", 0, "the `VERSION` of the results of --mask-key: 1 or 2; by default that of earlier runs, or else 2")
}
