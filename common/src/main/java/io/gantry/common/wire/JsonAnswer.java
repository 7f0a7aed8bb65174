package io.gantry.common.wire;

import java.util.List;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;

/** An answer that brings its own JSON, put together from parts that were written before. */
public interface JsonAnswer extends SdkPojo {

    /** What {@link Json#write(Object, Shape.Structure)} would make of the model object, in parts. */
    List<byte[]> json();

    /** The answer as a model object, for whoever reads it or speaks another protocol. */
    SdkPojo model();

    @Override
    default List<SdkField<?>> sdkFields() {
        return model().sdkFields();
    }
}
